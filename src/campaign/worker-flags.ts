/** The flags of V8 for a process that does nothing but run plans. */
export function workerFlags(): string[] {
  // By default the collector spreads over all cores, which takes from the other workers what it gives to one.
  const flags = ['--single-threaded-gc'];
  // What outlives one collection here still dies with its run. Made in the old generation, it would keep that run alive.
  flags.push('--no-allocation-site-pretenuring');
  // Virtual disks lie outside the heap, and every 64 MB there would start a full collection.
  // Node refuses to start with a flag that its V8 does not have.
  if (process.versions.v8.startsWith('13.6.')) flags.push('--external-memory-accounted-in-global-limit');
  return flags;
}
