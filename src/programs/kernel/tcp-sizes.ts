/** Round figures of our own: what arrives in one piece, and the buffers of both ends together. */
export const SEGMENT_BYTES = 16_384;
export const WINDOW_SEGMENTS = 64;
export const BUFFER_BYTES = 262_144;
export const EDGES_KEPT = 64;
