// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// The driver of the C library for docs/conformance.md. The library does not use `hold`, so it needs
// real agents. One thread polls the input and all jobs in turn.
#include <inttypes.h>
#include <poll.h>
#include <rollcall/rollcall.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { JOBS_MAX = 16, SHARDS_MAX = 4096, POLL_MS = 2 };

struct work {
  uint64_t token;  // 0 unless it runs
  bool is_stopping, is_lost;
};

struct job {
  char kind[16], name[32], group[300], details[96];  // without a name, the slot is free
  uint32_t count, running;
  bool is_cancelled;
  rollcall_candidate* candidate;
  struct work works[SHARDS_MAX];
};

static rollcall_handle* client;
static struct job jobs[JOBS_MAX];

static bool is(const char* text, const char* other) {
  return strcmp(text, other) == 0;
}

static struct job* find_job(const char* name) {
  for (struct job* job = jobs; job < jobs + JOBS_MAX; ++job) {
    if (is(job->name, name)) return job;
  }
  return NULL;
}

static void end_job(struct job* job, const char* outcome, const char* message) {
  rollcall_candidate_free(job->candidate);
  printf("done %s %s %s\n", job->name, outcome, message);
  memset(job, 0, sizeof *job);
}

/// Ends the job, unless there is no error or waiting can help. Frees the error.
static void on_error(struct job* job, rollcall_error* error) {
  const int code = rollcall_error_code(error);
  const char* outcome = NULL;
  if (error && is(job->kind, "try"))
    outcome = rollcall_error_is_held(error) ? "held" : "unavailable";
  if (code == ROLLCALL_INVALID_OPTION) outcome = "invalid";
  if (code == ROLLCALL_DENIED) outcome = "denied";
  if (code == ROLLCALL_NOT_ALLOWED) outcome = "conflict";
  if (outcome && job->running == 0) end_job(job, outcome, rollcall_error_message(error));
  rollcall_error_free(error);
}

static bool is_held(struct job* job, uint32_t shard) {
  const uint64_t token = is(job->kind, "shards") ? rollcall_shards_token(job->candidate, shard)
                                                 : rollcall_candidate_token(job->candidate, NULL);
  // The library resumes a lease that has outlasted its deadline, but not the work under it.
  job->works[shard].is_lost |= token != job->works[shard].token;
  return !job->works[shard].is_lost;
}

static void start_work(struct job* job, uint32_t shard, uint64_t token) {
  job->works[shard] = (struct work){.token = token};
  ++job->running;
  printf("started %s %" PRIu32 " %" PRIu64 "\n", job->name, shard, token);
}

static void stop_work(struct job* job, uint32_t shard) {
  struct work* work = &job->works[shard];
  if (work->token == 0 || work->is_stopping) return;
  work->is_stopping = true;
  printf("stopping %s %" PRIu32 " %" PRIu64 "\n", job->name, shard, work->token);
}

static void return_work(struct job* job, uint32_t shard) {
  const bool was_held = is_held(job, shard);
  job->works[shard].token = 0;
  --job->running;
  if (is(job->kind, "shards")) {
    rollcall_shards_end_work(job->candidate, shard, 0);
  } else if (is(job->kind, "lead") && !was_held) {
    rollcall_candidate_free(job->candidate);
    job->candidate = NULL;
  } else if (!job->is_cancelled) {
    end_job(job, was_held ? "ok" : "lost", "");
  }
}

static rollcall_error* join(struct job* job) {
  if (is(job->kind, "shards")) {
    return rollcall_shards(client, job->group, job->count, job->details, 0, &job->candidate);
  }
  if (is(job->kind, "try"))
    return rollcall_lock(client, job->group, job->details, 0, &job->candidate);
  return rollcall_lead(client, job->group, NULL, job->details, &job->candidate);
}

static rollcall_error* poll_shards(struct job* job) {
  rollcall_result* events = NULL;
  rollcall_error* error = rollcall_shards_take(job->candidate, 0, &events);
  for (size_t i = 0; i < rollcall_result_size(events); ++i) {
    const uint32_t shard = (uint32_t)rollcall_result_number(events, i, "shard");
    const uint64_t token = (uint64_t)rollcall_result_number(events, i, "token");
    if (is(rollcall_result_text(events, i, "type"), "gained")) {
      rollcall_shards_begin_work(job->candidate, shard, token);
      start_work(job, shard, token);
    } else {
      stop_work(job, shard);
    }
  }
  rollcall_result_free(events);
  return error;
}

static rollcall_error* poll_turn(struct job* job) {
  if (job->running > 0) {
    if (job->is_cancelled || !is_held(job, 0)) stop_work(job, 0);
    return NULL;
  }
  uint64_t token = 0;
  rollcall_error* error = rollcall_candidate_wait(job->candidate, 0, &token);
  if (token != 0) start_work(job, 0, token);
  return error;
}

static void poll_job(struct job* job) {
  if (job->is_cancelled && job->running == 0) {
    end_job(job, "cancelled", "");
  } else if (job->candidate == NULL) {
    on_error(job, join(job));
  } else {
    on_error(job, is(job->kind, "shards") ? poll_shards(job) : poll_turn(job));
  }
}

static void add_job(const char* line) {
  struct job* job = find_job("");
  long ttl_ms = 0;
  if (job == NULL || sscanf(line, "%15s %31s %299s %ld %" SCNu32, job->kind, job->name, job->group,
                            &ttl_ms, &job->count) != 5) {
    fprintf(stderr, "a malformed job, or more than %d: %s", JOBS_MAX, line);
    exit(1);
  }
  if (is(job->kind, "shards")) {
    snprintf(job->details, sizeof job->details, "{\"ttl\":\"%ldms\",\"balance_after\":\"0s\"}",
             ttl_ms);
  } else {
    snprintf(job->details, sizeof job->details,
             "{\"ttl\":\"%ldms\",\"limit\":%" PRIu32 ",\"leads_once\":true}", ttl_ms, job->count);
  }
}

static void cancel_job(struct job* job) {
  if (job == NULL) return;
  job->is_cancelled = true;
  if (job->candidate && is(job->kind, "shards")) rollcall_shards_drain(job->candidate);
  for (uint32_t shard = 0; shard < SHARDS_MAX; ++shard) stop_work(job, shard);
}

static double seconds_now(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static const char* check(struct job* job, uint32_t shard, long busy_ms) {
  const double end = seconds_now() + (double)busy_ms / 1000;
  while (seconds_now() < end) {
  }
  if (!is_held(job, shard)) return "lost";
  const uint32_t state = rollcall_candidate_state(job->candidate, 0, 0);
  return state & ROLLCALL_STATE_WATCHED ? "watched" : "held";
}

static pid_t start_child(void) {
  const pid_t child = fork();
  if (child != 0) return child;
  close(STDOUT_FILENO);
  execlp("sleep", "sleep", "600", (char*)NULL);
  _exit(1);
}

static void on_command(const char* line) {
  char command[16] = "", name[160] = "";
  uint32_t number = 0;
  long busy_ms = 0;
  sscanf(line, "%15s %159s %" SCNu32 " %*s %ld", command, name, &number, &busy_ms);
  if (is(command, "lead") || is(command, "lock") || is(command, "try") || is(command, "shards")) {
    add_job(line);
  } else if (is(command, "cancel")) {
    cancel_job(find_job(name));
  } else if (is(command, "return")) {
    return_work(find_job(name), number);
  } else if (is(command, "check")) {
    printf("answer %s\n", check(find_job(name), number, busy_ms));
  } else if (is(command, "shard-of")) {
    printf("answer %" PRIu32 "\n", rollcall_shard_of(name, strlen(name), number));
  } else if (is(command, "child")) {
    printf("answer %d\n", (int)start_child());
  } else {
    puts("answer ok");
  }
}

int main(void) {
  rollcall_error* error = rollcall_client_create(NULL, &client);
  if (error != NULL) {
    fprintf(stderr, "%s\n", rollcall_error_message(error));
    return 1;
  }
  setvbuf(stdin, NULL, _IONBF, 0);  // poll() does not see a buffer
  setvbuf(stdout, NULL, _IOLBF, 0);
  puts("ready witness shard-of tls");
  for (struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};;) {
    for (int wait_ms = POLL_MS; poll(&input, 1, wait_ms) > 0; wait_ms = 0) {
      char line[512];
      if (fgets(line, sizeof line, stdin) == NULL) _exit(0);
      on_command(line);
    }
    for (struct job* job = jobs; job < jobs + JOBS_MAX; ++job) {
      if (job->name[0] != '\0') poll_job(job);
    }
  }
}
