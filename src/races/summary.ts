// biome-ignore lint/performance/noBarrelFile: src/explore still imports these from here
export { hasSearched, RACES_SHARE, summaryLines } from '../system/explain/race-summary.ts';
