// The tracer's thread shares the traps of its tracees. traps.c says why.

// Puts the handler of SIGSEGV in place. Without it no traps are shared.
void prepare_traps(void);
// Traps `rdtsc` and `cpuid` in the calling thread if that is safe. `seen` belongs to that thread, and begins at 0.
void take_traps(long *seen);
void release_traps(void);
