import { hash } from 'node:crypto';

/** The first 32 hexadecimal digits of the SHA-256 of a plan's JSON: equal plans of one version have equal hashes. */
export const planHash = (planJson: string): string => hash('sha256', planJson).slice(0, 32);
