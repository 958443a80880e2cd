// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "base/prng.hpp"

/// Values of the kind that users bring, for tests, simulations and benchmarks. Short made-up ones
/// hide faults: a string of up to 15 bytes is stored differently from a longer one.
namespace rollcall::sample {

/// '#' is the host's number. In sorted order, with and without regard to case.
/// bench/scale/samples.py reads these lines.
inline constexpr std::array<std::string_view, 10> host_forms = {
    "10-0-3-#.orders.prod.svc.cluster.local",
    "AMS2-Orders-DB-0#.Corp.Example.com",
    "gke-prod-europe-west3-default-pool-5f8a9c1d-x7k#",
    "ip-172-31-20-10#",
    "ip-172-31-21-4#.eu-west-1.compute.internal",
    "kafka-#",
    "ledger-reconciliation-worker-#.ledger-reconciliation.payments-production.svc.cluster.local",
    "payments-api-7c9d8f6b5d-q2w#",
    "vm-prod-weu-vmss00000#",
    "web#",
};

/// A different name for each number. Those of 0 to 9 are in sorted order.
inline std::string host_name(std::size_t number) {
  std::string name(host_forms.at(number % host_forms.size()));
  return name.replace(name.find('#'), 1, std::to_string(number));
}

/// A name of that many bytes, to test a limit.
inline std::string host_name_of_size(std::size_t number, std::size_t bytes) {
  std::string name = host_name(number);
  while (name.size() < bytes) name += ".prod-eu-west-1";
  return name.substr(0, bytes - 1) + "a";
}

/// A different UUID for each number.
inline std::string client_id(std::size_t number) {
  std::string id = "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx";
  Prng prng(number);
  for (char& digit : id) {
    if (digit == 'x') digit = std::string_view("0123456789abcdef").at(prng.below(16));
  }
  return id;
}

/// The 30 labels of a Kubernetes node. They do not all fit into a member's record.
inline std::map<std::string, std::string> labels(const std::string& host) {
  return {{"app.kubernetes.io/component", "Order Service"},
          {"app.kubernetes.io/managed-by", "Helm"},
          {"app.kubernetes.io/part-of", "checkout"},
          {"app.kubernetes.io/version", "2.14.0-rc.1+build.5"},
          {"beta.kubernetes.io/arch", "amd64"},
          {"beta.kubernetes.io/instance-type", "n2-standard-16"},
          {"beta.kubernetes.io/os", "linux"},
          {"cloud.google.com/gke-boot-disk", "pd-balanced"},
          {"cloud.google.com/gke-container-runtime", "containerd"},
          {"cloud.google.com/gke-cpu-scaling-level", "16"},
          {"cloud.google.com/gke-logging-variant", "DEFAULT"},
          {"cloud.google.com/gke-max-pods-per-node", "110"},
          {"cloud.google.com/gke-netd-ready", "true"},
          {"cloud.google.com/gke-nodepool", "default-pool"},
          {"cloud.google.com/gke-os-distribution", "cos"},
          {"cloud.google.com/gke-provisioning", "standard"},
          {"cloud.google.com/gke-stack-type", "IPV4_IPV6"},
          {"cloud.google.com/machine-family", "n2"},
          {"cloud.google.com/private-node", "false"},
          {"failure-domain.beta.kubernetes.io/region", "europe-west3"},
          {"failure-domain.beta.kubernetes.io/zone", "europe-west3-a"},
          {"iam.gke.io/gke-metadata-server-enabled", "true"},
          {"kubernetes.io/arch", "amd64"},
          {"kubernetes.io/hostname", host},
          {"kubernetes.io/os", "linux"},
          {"node-role.kubernetes.io/worker", ""},
          {"node.kubernetes.io/instance-type", "n2-standard-16"},
          {"topology.gke.io/zone", "europe-west3-a"},
          {"topology.kubernetes.io/region", "europe-west3"},
          {"topology.kubernetes.io/zone", "europe-west3-a"}};
}

/// What runs on every host beside its own work, as --service takes it.
inline constexpr std::array<std::string_view, 3> services = {"node-exporter:9100",
                                                             "fluent-bit:2020", "Envoy_Admin:9901"};

/// A directory's name.
inline constexpr std::string_view folder = "Application Support";

}  // namespace rollcall::sample
