/** The entry of a command's workers. They can also explain a failure, which needs layers above those of a campaign. */
import '../campaign/worker.ts';
import { explainWith } from '../campaign/worker-protocol.ts';

explainWith(async (plan, request) => (await import('./explaining-run.ts')).explainingRun(plan, request));
