// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

// For LD_PRELOAD: counts the allocations of a process in the file $ALLOCATION_COUNTS/PID.
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

void* __libc_malloc(size_t size);
void* __libc_calloc(size_t items, size_t size);
void* __libc_realloc(void* old, size_t size);
void* __libc_memalign(size_t alignment, size_t size);

static _Atomic uint64_t* count;

__attribute__((constructor)) static void map_count(void) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/%d", getenv("ALLOCATION_COUNTS"), getpid());
  const int file = open(path, O_RDWR | O_CREAT, 0600);
  if (file < 0 || ftruncate(file, sizeof *count) != 0) abort();
  count = mmap(NULL, sizeof *count, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (count == MAP_FAILED) abort();
  close(file);
}

static void* counted(void* memory) {
  if (count != NULL) ++*count;
  return memory;
}

void* malloc(size_t size) {
  return counted(__libc_malloc(size));
}

void* calloc(size_t items, size_t size) {
  return counted(__libc_calloc(items, size));
}

void* realloc(void* old, size_t size) {
  return counted(__libc_realloc(old, size));
}

void* aligned_alloc(size_t alignment, size_t size) {
  return counted(__libc_memalign(alignment, size));
}
