/** The flags of V8 for a process that does nothing but run plans. */
export function workerFlags(): string[] {
  // By default the collector spreads over all cores, which takes from the other workers what it gives to one.
  const flags = ['--single-threaded-gc'];
  // What outlives one collection here still dies with its run. Made in the old generation, it would keep that run alive.
  flags.push('--no-allocation-site-pretenuring');
  // Node refuses to start with a flag that its V8 does not have, and the others were measured on this one only.
  if (!process.versions.v8.startsWith('14.6.')) return flags;
  // Virtual disks lie outside the heap, and every 64 MB there would start a full collection.
  flags.push('--external-memory-accounted-in-global-limit');
  // Nobody waits for a pause here, and little survives a run. So collections are few and each is done in one piece.
  flags.push('--min-semi-space-size=64', '--no-incremental-marking', '--no-compact', '--no-flush-bytecode');
  // The optimising compilers took a quarter of `npm start`, mostly for code whose next run has other types.
  flags.push('--invocation-count-for-maglev=1000', '--invocation-count-for-turbofan=20000');
  return flags;
}
