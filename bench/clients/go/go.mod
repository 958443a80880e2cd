module rollcall.example/bench

go 1.23

require rollcall.example/rollcall v0.5.0

replace rollcall.example/rollcall => ../../../clients/go
