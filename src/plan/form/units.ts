import { z } from 'zod';

export const count = z.int().min(0);
export const us = z.int().min(0).describe('microseconds');
export const fraction = z.int().min(0).max(65536);
export const bytes = z.int().min(1);
