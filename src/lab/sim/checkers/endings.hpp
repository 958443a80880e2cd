// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "lab/sim/checkers/base.hpp"
#include "lab/sim/checkers/trouble.hpp"
#include "lab/sim/world/host_id.hpp"
#include "lab/sim/world/world.hpp"
#include "protocol/gossip/config.hpp"

namespace rollcall::sim {

/// How long a life may be over before everybody who could know must know. Zero: as long as the
/// configuration makes it at worst.
struct EndingBounds {
  /// A process ended, and its host says so.
  Duration process{};
  /// Nothing answers any more.
  Duration silence{};
};

/// The longest that members of this configuration may take to miss one that went silent: a probe
/// interval, the waits of a probe, the longest suspicion, and room for members that went
/// together.
[[nodiscard]] Duration silence_bound(const gossip::Config& config, std::size_t members);

/// Every end of a life is known, within its bound, to every member that could know: that has been
/// sound and not alone for so long. A fault of that member, or of one of its paths, starts
/// the time anew. Who hears of the life when it is over already, from one that could not know, has
/// as long from then: it must not take that one's word for the end (PROTOCOL.md, "Nobody fails a
/// member on hearsay").
///
/// Limits: an end is followed until all know it, or as long again as its bound.
class CompletenessChecker : public Checker {
 public:
  CompletenessChecker(const World& world, const TroubleLog& troubles, const EndingBounds& bounds)
      : Checker("completeness", world),
        troubles_(troubles),
        bounds_(bounds) {}

  void look();

 private:
  struct Track {
    LifeId life;
    bool runs = false;
    /// Since when it could have learned of an end; never while it cannot.
    Instant hears_since = never;
    /// Whom it heard at the last look.
    HostId heard{};
  };
  struct Ending {
    LifeId life;
    HostId host{};
    Instant at{};
    bool is_silent = false;
    std::set<HostId> objected{};
    /// Since when each process has listed the life, of those that do.
    std::map<ProcessId, Instant> listed{};
  };

  void follow(HostId host);
  void follow_hearing(HostId host);
  /// True while there is something left to wait for.
  bool judge(Ending& ending);
  [[nodiscard]] bool hears_somebody(HostId observer);
  [[nodiscard]] bool hears(HostId observer, HostId peer) const;
  [[nodiscard]] Duration bound(const Ending& ending, HostId observer) const;

  const TroubleLog& troubles_;
  EndingBounds bounds_;
  std::vector<Track> tracks_;
  std::vector<Ending> endings_;
};

/// Nobody says "failed" of a member that has left, if the leaver and the accuser could reach one
/// another when it left.
///
/// A verdict of before the departure, or of one that could not hear of it, goes on to those who
/// come later (PROTOCOL.md, "Tombstones"), and to them its accuser may have no name any more: they
/// are not blamed for repeating it.
class DepartureChecker : public Checker {
 public:
  DepartureChecker(const World& world, const TroubleLog& troubles, Duration grace)
      : Checker("departures", world),
        troubles_(troubles),
        grace_(grace) {}

  void on_event(const Observation& observation);

 private:
  struct Departure {
    Instant at{};
    HostId host{};
    std::set<HostId> firewalled = {};  // they rejected datagrams then
  };

  void note_departure(const Observation& observation);
  void on_verdict(const Observation& observation);
  [[nodiscard]] bool could_hear(HostId member, const Departure& departure) const;

  const TroubleLog& troubles_;
  Duration grace_;
  std::map<LifeId, Departure> departures_;
  /// Lives of which "failed" was said by somebody whom the departure does not bind.
  std::set<LifeId> failed_without_blame_;
};

}  // namespace rollcall::sim
