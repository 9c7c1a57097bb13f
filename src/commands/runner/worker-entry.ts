/** The entry of a command's workers. They can also explain a failure, which needs layers above those of a campaign. */
import { loadQuickly } from '../../campaign/quick-load.ts';

loadQuickly();
const { explainWith } = await import('../../campaign/workers/worker-protocol.ts');
explainWith(async (plan, request) => (await import('./explaining-run.ts')).explainingRun(plan, request));
(await import('../../campaign/workers/worker-runs.ts')).servePlans();
