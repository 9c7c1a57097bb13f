// Counts on a store. What was acknowledged is printed; so is what a new life finds.
export async function count(get, put) {
  let n = (await get()) ?? 0;
  console.log(`found ${n}`);
  for (let i = 0; i < 4; i++) {
    await new Promise((resolve) => setTimeout(resolve, 60));
    try {
      await put(++n, 'x'.repeat(300 * (1 + (n % 4))));
      console.log(`kept ${n}`);
    } catch (error) {
      if (!/EIO|ENOSPC/.test(String(error))) throw error;
    }
  }
}

/** Of the numbers that a log holds as `<n>`. */
export const highestIn = (log) => Math.max(0, ...(String(log).match(/(?<=<)\d+(?=>)/g) ?? []));
