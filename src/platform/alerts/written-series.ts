import type { Us } from '../../sim/time.ts';
import type { Sample } from './labels.ts';
import { refuseTwins } from './promql/compiled.ts';
import type { Series, SeriesStore } from './series.ts';

/** The series that one rule writes: what its last result had and this one lacks ends at once, as after a scrape. */
export class WrittenSeries {
  private readonly store: SeriesStore;
  private last = new Set<Series>();

  constructor(store: SeriesStore) {
    this.store = store;
  }

  /** Throws `PromqlError` if two samples have the same labels. A sample that is not newer than its series is dropped, as in Prometheus. */
  write(samples: readonly Sample[], timeUs: Us): void {
    if (samples.length === 0 && this.last.size === 0) return;
    refuseTwins(samples, 0);
    const written = new Set<Series>();
    for (const { name, labels, value } of samples) {
      const known = this.store.find(name, labels);
      written.add(isNewer(known, timeUs) ? this.store.append(name, labels, timeUs, value) : known!);
    }
    for (const series of this.last) {
      if (!written.has(series) && isNewer(series, timeUs)) this.store.markStale(series, timeUs);
    }
    this.last = written;
  }
}

function isNewer(series: Series | undefined, timeUs: Us): boolean {
  return series === undefined || series.length === 0 || series.timeUsAt(series.length - 1) < timeUs;
}
