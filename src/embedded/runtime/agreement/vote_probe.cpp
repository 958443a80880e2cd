// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/vote_probe.hpp"

#include <map>
#include <utility>

#include <boost/asio/io_context.hpp>

#include "base/schema/errors.hpp"
#include "embedded/runtime/network/exchanges.hpp"
#include "protocol/member/log/system_tags.hpp"
#include "protocol/wire/datagram.hpp"
#include "protocol/wire/stream.hpp"
#include "protocol/wire/tags.hpp"
#include "system/io/process/random_seed.hpp"

namespace rollcall::runtime {
namespace {

class VoteProbe final : ExchangeHost {
 public:
  VoteProbe(const VoteProbeSetup& setup, const std::vector<VoteQuestion>& questions)
      : setup_(setup),
        keys_(setup.keys ? std::make_shared<KeysInForce>(setup.keys) : nullptr),
        questions_(questions),
        votes_(questions.size()),
        envelope_{.cluster = wire::cluster_hash(setup.cluster),
                  .sender = {.high = random_seed(), .low = random_seed()}},
        exchanges_(io_, {}, *this) {}

  std::expected<std::vector<std::optional<LogEngine::Standing>>, Error> run() {
    std::uint64_t last = 0;
    for (std::size_t i = 0; i < questions_.size(); ++i) {
      ByteVector frame;
      wire::encode_frame(envelope_, wire::SyncRecords{.wanted = {hash_bytes(questions_[i].name)}},
                         frame);
      for (const Address& address : questions_[i].addresses) {
        const gossip::ExchangeId id{++last};
        asked_.emplace(id, i);
        addresses_.emplace(id, address);
        exchanges_.start(id, address, frame, setup_.timeout);
      }
    }
    io_.run();
    if (foreigner_) {
      return std::unexpected(invalid_option(
          "key-file", "a member at " + to_text(*foreigner_) + ", where " + foreigner_name_ +
                          " was, does not answer " +
                          (setup_.keys ? "with this key" : "without the cluster's key") +
                          "; give the key with --key-file, or in ROLLCALL_KEY; if that agent "
                          "belongs to another cluster, stop it for now"));
    }
    for (const auto& [question, address] : hung_up_) {
      if (votes_[question]) continue;
      return std::unexpected(
          Error{ErrorCode::not_allowed,
                "cannot tell whether a member runs at " + to_text(address) +
                    ": it closes the connection, as an agent does whose allow list does not cover "
                    "this machine; stop what listens there, or run this on an allowed machine",
                {}});
    }
    return std::move(votes_);
  }

 private:
  void on_exchange_reply(gossip::ExchangeId id, Bytes frame) override {
    const auto head = wire::decode_frame_head(frame.first(wire::frame_head_bytes));
    const auto message = wire::decode_frame_body(frame.subspan(wire::frame_head_bytes));
    const auto* const sync = message ? std::get_if<wire::SyncRecords>(&*message) : nullptr;
    // Asked in the open, a member that seals says only that it does.
    const auto* const refused = message ? std::get_if<wire::Refused>(&*message) : nullptr;
    if (refused != nullptr && refused->code == wire::RefusalCode::sealed) note_foreigner(id);
    const std::size_t question = asked_.at(id);
    if (head && sync != nullptr) {
      for (const wire::Update& record : sync->records) {
        // What others say of a member may be old: only its own word counts.
        if (record.name != questions_[question].name) continue;
        if (record.life.id == head->envelope.sender) votes_[question] = standing_in(record);
      }
    }
    exchanges_.end(id);
  }
  void on_exchange_failed(gossip::ExchangeId id, gossip::ExchangeError error) override {
    if (error == gossip::ExchangeError::foreign_key) note_foreigner(id);
    if (error == gossip::ExchangeError::reset) hung_up_.emplace(asked_.at(id), addresses_.at(id));
  }

  void note_foreigner(gossip::ExchangeId id) {
    const std::string& name = questions_[asked_.at(id)].name;
    foreigner_ = addresses_.at(id);
    foreigner_name_ = name.empty() ? "one of the voters" : name;
  }

  static std::optional<LogEngine::Standing> standing_in(const wire::Update& record) {
    const auto text = wire::find_tag(record.tags, member::advertisement_tag);
    return text ? member::parse_advertisement(*text) : LogEngine::Standing();
  }

  [[nodiscard]] std::shared_ptr<KeysInForce> keys() const override { return keys_; }

  boost::asio::io_context io_;
  const VoteProbeSetup& setup_;
  std::shared_ptr<KeysInForce> keys_;
  const std::vector<VoteQuestion>& questions_;
  std::vector<std::optional<LogEngine::Standing>> votes_;
  std::map<gossip::ExchangeId, std::size_t> asked_;
  std::map<gossip::ExchangeId, Address> addresses_;
  std::map<std::size_t, Address> hung_up_;  // by question
  std::optional<Address> foreigner_;
  std::string foreigner_name_;
  wire::Envelope envelope_;
  ExchangeStreams exchanges_;
};

}  // namespace

std::expected<std::vector<std::optional<LogEngine::Standing>>, Error> ask_for_votes(
    const VoteProbeSetup& setup, const std::vector<VoteQuestion>& questions) {
  return VoteProbe(setup, questions).run();
}

}  // namespace rollcall::runtime
