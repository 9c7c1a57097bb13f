/** The file to which a program writes its assertions, as lines of JSON. */

const FOLDER = '/dev/antithesis';
export const ASSERTION_PATH = `${FOLDER}/sdk.jsonl`;
/** The SDKs of Antithesis read the first variable. The second is for programs that write the lines themselves. */
export const ASSERTION_VARIABLES = { ANTITHESIS_SDK_LOCAL_OUTPUT: ASSERTION_PATH, ANTITHESIS_OUTPUT_DIR: FOLDER };
