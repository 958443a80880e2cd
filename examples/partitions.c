// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// partitions: takes its share of six shards.
//   cc partitions.c -lrollcall -o partitions
#include <rollcall/rollcall.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void check(rollcall_error* error) {
  if (error == NULL) return;
  fprintf(stderr, "%s\n", rollcall_error_message(error));
  exit(1);
}

int main(void) {
  rollcall_handle* cluster;
  rollcall_candidate* worker;
  check(rollcall_client_create(NULL, &cluster));
  check(rollcall_shards(cluster, "clicks", 6, NULL, 30000, &worker));
  for (;;) {
    rollcall_result* events;
    check(rollcall_shards_take(worker, 1000, &events));
    for (size_t i = 0; i < rollcall_result_size(events); ++i) {
      const char* type = rollcall_result_text(events, i, "type");
      uint32_t shard = (uint32_t)rollcall_result_number(events, i, "shard");
      printf("%s %u\n", type, (unsigned)shard);
      if (strcmp(type, "asked") == 0) rollcall_shards_release(worker, shard, 0);
    }
    fflush(stdout);
    rollcall_result_free(events);
  }
}
