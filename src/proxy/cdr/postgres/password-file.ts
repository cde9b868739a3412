const FIELD = String.raw`((?:\\.|[^:\\])*)`;
const ENTRY = new RegExp(`^${Array(5).fill(FIELD).join(':')}`);

/** The password in a file like `.pgpass`, from the first line that matches. */
export function passwordIn(
  text: string,
  login: readonly [host: string, port: string, database: string, user: string],
): string | undefined {
  for (const line of text.split(/\r?\n/)) {
    const [, ...fields] = ENTRY.exec(line) ?? [];
    const values = fields.map((field) => field.replace(/\\(.)/g, '$1'));
    if (login.every((wanted, index) => fields[index] === '*' || values[index] === wanted))
      return values.at(-1);
  }
  return undefined;
}
