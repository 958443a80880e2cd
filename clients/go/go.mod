module rollcall.example/rollcall

go 1.23
