/** The entry of a worker process: see `pool.ts`. */
import { loadQuickly } from '../loading/quick-load.ts';

loadQuickly(import.meta.main);
(await import('./worker-runs.ts')).servePlans();
