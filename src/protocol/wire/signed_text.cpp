// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/wire/signed_text.hpp"

#include "base/check.hpp"
#include "protocol/wire/facts_codec.hpp"
#include "protocol/wire/record_codec.hpp"
#include "protocol/wire/tags.hpp"

namespace rollcall::wire {

ByteVector signed_text(const Update& record, std::uint32_t incarnation) {
  const ByteVector tags = without_tag(record.tags, proof_key);
  const Update told{.name = record.name,
                    .life = record.life,
                    .incarnation = incarnation,
                    .state = State::alive,
                    .age = Age::news,
                    .address = record.address,
                    .has_tags = true,
                    .tags = tags};
  ByteVector text(record_bytes(told));
  FieldWriter out(text.data());
  write_record(out, told);
  return text;
}

ByteVector signed_text(const Facts& facts) {
  ROLLCALL_CHECK(facts.since == 0);
  ByteVector list;
  for (FactReader in(facts.list); !in.at_end();) {
    const auto fact = in.next();
    ROLLCALL_CHECK(fact.has_value());
    if (fact->key != proof_key) append_fact(*fact, list);
  }
  const Facts told{.owner = facts.owner,
                   .topic = facts.topic,
                   .is_urgent = facts.is_urgent,
                   .since = 0,
                   .upto = facts.upto,
                   .list = list};
  ByteVector text(encoded_bytes(told));
  FieldWriter out(text.data());
  write_facts(out, told);
  return text;
}

}  // namespace rollcall::wire
