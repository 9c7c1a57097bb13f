export { hasSearched, RACES_SHARE, summaryLines } from '../system/explain/race-summary.ts';
