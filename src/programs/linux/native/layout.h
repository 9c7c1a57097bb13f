// The memory that firedrill shares with every traced process. src/programs/linux/tracing/addon.ts has the same numbers.
// It lies in the gap between the libraries and the stack. Sanitizers claim most other ranges for themselves.
#define SHARED_AT 0x7ffff9000000
#define SHARED_BYTES 0x4000
// The vDSO comes first. It is followed by the one place from which a system call reaches Linux unchecked.
#define GATE_OFFSET 0x1ff0
#define CLOCK_OFFSET 0x2000
