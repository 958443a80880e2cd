// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/store_writer.hpp"

#include <utility>

#include "base/check.hpp"
#include "embedded/runtime/storage/key_file.hpp"
#include "system/io/process/durable_file.hpp"

namespace rollcall::runtime {
namespace {

using member::WriteResult;

struct PersistVisitor {
  std::optional<Store>& store;
  const std::string& key_file;

  WriteResult operator()(const gossip::PersistBoot& value) { return store->save_boot(value.boot); }
  WriteResult operator()(const gossip::PersistPeers& value) {
    return store->save_peers(value.peers);
  }
  WriteResult operator()(const gossip::PersistSettings& value) {
    return store->save_settings(value.settings);
  }
  WriteResult operator()(const member::PersistServices& value) {
    return store->save_services(value.rows);
  }
  WriteResult operator()(const member::PersistKeyChanges& value) {
    return store->save_key_changes(value.encoded);
  }
  WriteResult operator()(const member::PersistLineage& value) {
    return store->save_lineage(value.encoded);
  }
  WriteResult operator()(const member::PersistClone&) { return store->save_clone(true); }
  WriteResult operator()(const member::PersistLog& value) { return store->save_log(value.log); }
  /// The comments of the file stay.
  WriteResult operator()(const member::PersistKeyFile& value) const {
    auto before = read_key_file(key_file);
    if (!before) return std::unexpected(before.error());
    std::string text = value.keys->file_text(*before);
    seal::wipe(*before);
    WriteResult written = io::write_durably(key_file, as_bytes(text), io::Readers::owner);
    seal::wipe(text);
    return written;
  }
};

}  // namespace

StoreWriter::StoreWriter(std::optional<Store> store, std::string key_file, io::Worker& disk)
    : disk_(disk),
      files_(std::make_shared<Files>(Files{std::move(store), std::move(key_file)})),
      has_files_(files_->store || !files_->key_file.empty()) {
  if (has_files_) disk_.start();
}

void StoreWriter::write(member::Persist value, std::function<void(const WriteResult&)> done) {
  ROLLCALL_CHECK(disk_.post([files = files_, value = std::move(value), done = std::move(done)] {
    done(std::visit(PersistVisitor{files->store, files->key_file}, value));
  }));
}

void StoreWriter::close(std::function<void()> done) {
  if (!has_files_) return done();  // and no thread is started for that
  ROLLCALL_CHECK(disk_.post([files = files_, done = std::move(done)] {
    files->store.reset();
    done();
  }));
}

}  // namespace rollcall::runtime
