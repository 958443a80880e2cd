#!/usr/bin/env bash
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# The first process of the node's namespaces: it runs all of Kubernetes, and ends if a part ends.
# node.py starts it in a copy of this directory, with the credentials and images.tar.
set -euo pipefail
[ $$ = 1 ] || { echo "only tests/kubernetes/run.py may start this" >&2; exit 1; }
address=10.200.0.1
hostname node1

mkdir lib
mount --bind lib /var/lib
mount -t tmpfs tmpfs /var/log
mount -t tmpfs tmpfs /opt
mount --make-rshared /
mkdir /var/lib/volume-{0,1,2}

# Services need a default route. It leads nowhere.
ip link set lo up
ip link add eth0 up type veth peer nowhere
ip link set nowhere up
ip address add $address/24 dev eth0
ip route add default dev eth0
echo "the network is up"

start() { "$@" >"logs/$1.log" 2>&1 & }

start etcd --data-dir /run/etcd
start containerd --config containerd.toml
start kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address $address \
  --cert-dir /run/apiserver --tls-cert-file node.crt --tls-private-key-file node.key \
  --token-auth-file tokens.csv --service-account-key-file node.key \
  --service-account-signing-key-file node.key --service-account-issuer https://node1 \
  --service-cluster-ip-range 10.96.0.0/24 --kubelet-preferred-address-types InternalIP
# node.py limits this wait.
until kubectl get --raw /readyz >/dev/null 2>&1; do sleep 1; done
ctr --namespace k8s.io images import images.tar >logs/images.log

start kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --root-ca-file node.crt \
  --flex-volume-plugin-dir /var/lib/plugins
start kube-scheduler --kubeconfig kubeconfig --leader-elect=false
start kubelet --kubeconfig kubeconfig --config kubelet.yaml --node-ip $address
# Zero leaves a setting of the host's kernel alone.
start kube-proxy --kubeconfig kubeconfig --proxy-mode nftables --oom-score-adj 0 \
  --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
start coredns -conf Corefile
kubectl create --filename volumes.yaml >logs/volumes.log
wait -n
