// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

/// The table of a member's counters. Each counts from the member's start and only grows.
///
/// A row is COUNTER(name, metric, help). It makes a field of the protocol core's counters, of
/// Status and of /v1/status. Unless `metric` is empty, it also makes that metric.
#define ROLLCALL_COUNTERS(COUNTER) ROLLCALL_FIXED_COUNTERS(COUNTER) ROLLCALL_ADDED_COUNTERS(COUNTER)

// clang-format off
/// Status declares these one by one, because designated initializers depend on their places there.
#define ROLLCALL_FIXED_COUNTERS(COUNTER) \
  COUNTER(datagrams_sent, "", "Datagrams sent.") \
  COUNTER(datagrams_received, "", "Datagrams received.") \
  COUNTER(datagrams_refused, "", "Datagrams that were rejected.") \
  COUNTER(datagrams_dropped, "datagrams_dropped_total", \
          "Datagrams dropped on purpose (drop-rate).") \
  COUNTER(datagrams_foreign, "", "Datagrams that no key of this member decrypts, or repeated.") \
  COUNTER(datagrams_not_allowed, "", "Datagrams from addresses that are not allowed.") \
  COUNTER(streams_not_allowed, "", "Streams from addresses that are not allowed.") \
  COUNTER(wrong_cluster, "", "Datagrams and streams of another cluster.") \
  COUNTER(wrong_version, "", "Datagrams and streams of an unknown protocol version.") \
  COUNTER(streams_refused, "", "Streams that were refused.") \
  COUNTER(bytes_sent, "", "Bytes of the datagrams sent.") \
  COUNTER(bytes_received, "", "Bytes of the datagrams received.") \
  COUNTER(probes, "probes_total", "Probes of other members.") \
  COUNTER(probes_unanswered, "probes_unanswered_total", \
          "Probes whose first ping was not answered in time.") \
  COUNTER(probes_failed, "probes_failed_total", \
          "Probes that got no answer, not even through other members.") \
  COUNTER(suspicions, "suspicions_total", "Suspicions that this member raised or heard of.") \
  COUNTER(refutations, "refutations_total", "Suspicions of itself that this member refuted.") \
  COUNTER(failures, "verdicts_total", "Failures of members that this one found or heard of.") \
  COUNTER(pauses, "pauses_total", "Pauses of this process that it detected.") \
  COUNTER(messages_passed_over, "", "Messages of a later version, which were skipped.")

/// A new counter goes at the end of this list.
#define ROLLCALL_ADDED_COUNTERS(COUNTER) \
  COUNTER(unproven, "", "Updates about members that were ignored because no identity proved them.") \
  COUNTER(wrong_proofs, "wrong_proofs_total", \
          "Neighbours that were declared crashed and turned out to run.") \
  COUNTER(links_opened, "links_opened_total", \
          "TCP and QUIC links for datagrams that this member opened.") \
  COUNTER(links_refused, "links_refused_total", \
          "Links and handshakes that were ended: invalid, with a wrong key, or too many.") \
  COUNTER(link_drops, "link_drops_total", \
          "Datagrams dropped because a link was too slow, or there was no room for one.")
// clang-format on

/// Declares the field of a row.
#define ROLLCALL_COUNTER_FIELD(name, metric, help) std::uint64_t name = 0;
