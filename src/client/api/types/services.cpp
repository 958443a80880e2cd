// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/api/types/services.hpp"

namespace rollcall::api {

void Codec<NamedCheck>::read(const Reader& in, NamedCheck& one, const Field& field) {
  if (!in.is_object()) return Codec<GroupCheck>::read(in, one.check, field);
  if (!in.find({.name = "type"})) return ObjectCodec::read(in, one, field);
  std::vector<Field> both = Codec<GroupCheck>::fields();
  for (const Field& own : fields()) {
    if (own.name != "check" && own.name != "ttl") both.push_back(own);
  }
  in.check_object(both);
  Fields<NamedCheck>::read(in, one);
  Codec<GroupCheck>::read_fields(in, one.check);
}

}  // namespace rollcall::api
