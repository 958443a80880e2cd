// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// leader ID: lists the members, and then works whenever it leads.
//   cc leader.c -lrollcall -o leader
#include <inttypes.h>
#include <rollcall/rollcall.h>
#include <stdio.h>
#include <stdlib.h>

static void check(rollcall_error* error) {
  if (error == NULL) return;
  fprintf(stderr, "%s\n", rollcall_error_message(error));
  exit(1);
}

int main(int argc, char** argv) {
  if (argc != 2) {
    fputs("usage: leader ID\n", stderr);
    return 2;
  }
  rollcall_handle* cluster;
  check(rollcall_client_create(NULL, &cluster));
  check(rollcall_wait_until_ready(cluster, 30000));

  rollcall_result* members;
  check(rollcall_members(cluster, &members));
  for (size_t i = 0; i < rollcall_result_size(members); ++i) {
    printf("%s is %s\n", rollcall_result_text(members, i, "name"),
           rollcall_result_text(members, i, "state"));
  }
  rollcall_result_free(members);

  rollcall_candidate* candidate;
  check(rollcall_lead(cluster, "scheduler", argv[1], NULL, &candidate));
  for (uint64_t token = 0;;) {
    fflush(stdout);
    rollcall_error* trouble = rollcall_candidate_wait(candidate, 1000, &token);
    if (trouble != NULL) fprintf(stderr, "%s\n", rollcall_error_message(trouble));
    rollcall_error_free(trouble);
    if (token != 0) printf("working with token %" PRIu64 "\n", token);
  }
}
