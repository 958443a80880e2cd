// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/required_texts.hpp"

#include <cstddef>
#include <utility>

namespace rollcall::agent {
namespace {

constexpr std::size_t texts_max = 8;

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

/// Reads an expression from left to right, and keeps the longest run of plain letters outside of
/// groups. Where it cannot tell, it gives up.
class ExpressionReader {
 public:
  explicit ExpressionReader(std::string_view text) : text_(text) {}

  std::vector<std::string> read() {
    while (at_ < text_.size()) {
      if (!read_one()) return {};
    }
    if (!end_branch() || texts_.size() > texts_max) return {};
    return std::move(texts_);
  }

 private:
  bool read_one() {
    const char c = text_[at_++];
    switch (c) {
      case '\\':
        return read_escape();
      case '[':
        return end_run() && skip_class();
      case '(':
        return end_run() && skip_group();
      case '|':
        return end_branch();
      case '*':
      case '?':
        drop_last();
        return end_run();
      case '{':
        drop_last();
        return end_run() && skip_count();
      case '+':
      case '.':
      case '^':
      case '$':
        return end_run();
      default:
        run_ += c;
        return true;
    }
  }

  bool read_escape() {
    if (at_ == text_.size()) return false;
    const char c = text_[at_++];
    constexpr std::string_view classes = "bBdDsSwWAz";
    if (classes.contains(c)) return end_run();
    const bool is_word = is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    run_ += c;
    return !is_word;
  }

  /// The last letter need not be there.
  void drop_last() {
    const auto continues = [](char c) { return (static_cast<unsigned char>(c) & 0xc0U) == 0x80U; };
    while (!run_.empty() && continues(run_.back())) run_.pop_back();
    if (!run_.empty()) run_.pop_back();
  }

  /// "{2,5}" behind a letter.
  bool skip_count() {
    const std::size_t begin = at_;
    while (at_ < text_.size() && (is_digit(text_[at_]) || text_[at_] == ',')) ++at_;
    const bool is_count = at_ > begin && text_.substr(at_).starts_with('}');
    ++at_;
    return is_count;
  }

  bool skip_class() {
    if (at_ < text_.size() && text_[at_] == '^') ++at_;
    // The first ']' is a letter of the class.
    const std::size_t begin = at_;
    for (; at_ < text_.size(); ++at_) {
      if (text_[at_] == '\\') {
        ++at_;
      } else if (text_.substr(at_).starts_with("[:")) {
        const std::size_t end = text_.find(":]", at_ + 2);
        if (end == std::string_view::npos) return false;
        at_ = end + 1;
      } else if (text_[at_] == ']' && at_ > begin) {
        ++at_;
        return true;
      }
    }
    return false;
  }

  bool skip_group() {
    for (std::size_t depth = 1; at_ < text_.size();) {
      const char c = text_[at_++];
      if (c == '?' && text_[at_ - 2] == '(') return false;  // it may change the rules
      if (c == '\\') {
        if (at_ < text_.size() && text_[at_] == 'Q') return false;
        ++at_;
      }
      if (c == '[' && !skip_class()) return false;
      if (c == '(') ++depth;
      if (c == ')' && --depth == 0) return true;
    }
    return false;
  }

  bool end_run() {
    if (run_.size() > longest_.size()) longest_ = run_;
    run_.clear();
    return true;
  }
  /// False: nothing is known of it, and so nothing of the whole.
  bool end_branch() {
    end_run();
    texts_.push_back(std::exchange(longest_, {}));
    return !texts_.back().empty();
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::string run_;
  std::string longest_;
  std::vector<std::string> texts_;
};

}  // namespace

std::vector<std::string> required_texts(std::string_view expression) {
  return ExpressionReader(expression).read();
}

}  // namespace rollcall::agent
