/** A run says in its marks what firedrill has added to the commands of its JVMs. */

/** A sentence for the user follows. */
export const JVM_MARK = 'jvm:';

/** In such a sentence, the reason follows for which the user could get a class archive and has none. */
export const WITHOUT_ARCHIVE = 'It has no class archive, because ';
