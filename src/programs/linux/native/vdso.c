// Stands in for the vDSO of Linux, so that a program reads its host's simulated clock without being stopped. It is written in
// assembly, because what a compiler leaves in registers and on the stack would differ between machines.
#include "layout.h"
#include <sys/syscall.h>

#define TEXT(value) #value
#define DEFINE(name, value) ".set " #name ", " TEXT(value) "\n"
#define FUNCTION(name) ".globl " #name "\n.type " #name ", @function\n" #name ":\n"

__asm__(
    DEFINE(PAGE, SHARED_AT + CLOCK_OFFSET) DEFINE(CLOCK_GETTIME, SYS_clock_gettime) DEFINE(READING_NS, 25)
    // The fields of the clock's page are doubles, because that is what JavaScript writes without conversion.
    DEFINE(MONOTONIC_NS, 0) DEFINE(WALL_OFFSET_US, 8) DEFINE(READINGS_LEFT, 16)
    // Bit sets of clock ids: REALTIME and its coarse form; those with MONOTONIC, its raw and coarse forms, and BOOTTIME.
    DEFINE(WALL_CLOCKS, 0x21) DEFINE(KNOWN_CLOCKS, 0xf3)
    ".text\n"

    // (clock, timespec). It keeps %rsi and %r9.
    FUNCTION(__vdso_clock_gettime)
    ".Lread_clock:\n"
    "  cmp $7, %edi; ja .Lask_simulator\n"
    "  mov $KNOWN_CLOCKS, %eax; bt %edi, %eax; jnc .Lask_simulator\n"
    "  movabs $PAGE, %r8\n"
    // A loop that does nothing but read the clock must reach the scheduler now and then.
    "  cvttsd2si READINGS_LEFT(%r8), %rax; dec %rax\n"
    "  cvtsi2sd %rax, %xmm0; movsd %xmm0, READINGS_LEFT(%r8); js .Lask_simulator\n"
    "  mov $READING_NS, %eax; cvtsi2sd %eax, %xmm0\n"
    "  addsd MONOTONIC_NS(%r8), %xmm0; movsd %xmm0, MONOTONIC_NS(%r8); cvttsd2si %xmm0, %rax\n"
    "  mov $WALL_CLOCKS, %ecx; bt %edi, %ecx; jnc .Lsplit\n"
    "  cvttsd2si WALL_OFFSET_US(%r8), %rcx; imul $1000, %rcx; add %rcx, %rax\n"
    ".Lsplit:\n"
    "  mov $1000000000, %ecx; cqo; idiv %rcx; mov %rax, (%rsi); mov %rdx, 8(%rsi)\n"
    "  xor %eax, %eax; ret\n"
    ".Lask_simulator:\n"
    "  mov $CLOCK_GETTIME, %eax; syscall; ret\n"

    // (timeval, timezone)
    FUNCTION(__vdso_gettimeofday)
    "  test %rsi, %rsi; jz 1f; movq $0, (%rsi)\n"
    "1: test %rdi, %rdi; jz 2f\n"
    "  mov %rdi, %rsi; xor %edi, %edi; call .Lread_clock\n"
    "  mov 8(%rsi), %rax; mov $1000, %ecx; cqo; idiv %rcx; mov %rax, 8(%rsi)\n"
    "2: xor %eax, %eax; ret\n"

    // (seconds)
    FUNCTION(__vdso_time)
    "  mov %rdi, %r9; sub $24, %rsp; mov %rsp, %rsi; xor %edi, %edi; call .Lread_clock\n"
    "  mov (%rsp), %rax; add $24, %rsp\n"
    "  test %r9, %r9; jz 1f; mov %rax, (%r9)\n"
    "1: ret\n"

    // (cpu, node)
    FUNCTION(__vdso_getcpu)
    "  xor %eax, %eax\n"
    "  test %rdi, %rdi; jz 1f; mov %eax, (%rdi)\n"
    "1: test %rsi, %rsi; jz 2f; mov %eax, (%rsi)\n"
    "2: ret\n");
