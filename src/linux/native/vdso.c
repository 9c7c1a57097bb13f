// Stands in for the vDSO of Linux, so that a program reads its host's simulated clock without being stopped.
#include "layout.h"
#include <sys/syscall.h>

#define PAGE ((volatile struct clock_page *)(SHARED_AT + CLOCK_OFFSET))
// Bit sets of clock ids: REALTIME and its coarse form; MONOTONIC with its raw and coarse forms, and BOOTTIME.
enum { WALL_CLOCKS = 1 << 0 | 1 << 5, STEADY_CLOCKS = 1 << 1 | 1 << 4 | 1 << 6 | 1 << 7, READING_NS = 25 };

static long ask_simulator(long clock, long *time) {
  long result;
  __asm__ volatile("syscall" : "=a"(result) : "a"(SYS_clock_gettime), "D"(clock), "S"(time) : "rcx", "r11", "memory");
  return result;
}

static int read_clock(int clock, long *time) {
  int bit = clock >= 0 && clock < 8 ? 1 << clock : 0;
  // A loop that does nothing but read the clock must reach the scheduler now and then.
  if (!(bit & (WALL_CLOCKS | STEADY_CLOCKS)) || (PAGE->readings_left -= 1) < 0) return ask_simulator(clock, time);
  long ns = PAGE->monotonic_ns += READING_NS;
  if (bit & WALL_CLOCKS) ns += (long)PAGE->wall_offset_us * 1000;
  time[0] = ns / 1000000000;
  time[1] = ns % 1000000000;
  return 0;
}

int __vdso_clock_gettime(int clock, long *time) { return read_clock(clock, time); }

int __vdso_gettimeofday(long *time, int *zone) {
  if (zone) zone[0] = zone[1] = 0;
  if (!time) return 0;
  read_clock(0, time);
  time[1] /= 1000;
  return 0;
}

long __vdso_time(long *seconds) {
  long time[2];
  read_clock(0, time);
  if (seconds) *seconds = time[0];
  return time[0];
}

int __vdso_getcpu(unsigned *cpu, unsigned *node) {
  if (cpu) *cpu = 0;
  if (node) *node = 0;
  return 0;
}
