/** The size of a sweep over seeds: a sample in `npm test`, the whole in `npm run sweeps` and `npm run test:all`. */
export function sweep<T>(sample: T, whole: T): T {
  return process.env['FIREDRILL_SWEEPS'] === 'whole' ? whole : sample;
}
