import type { Session } from './session.ts';

const BEYOND_ASCII = /\P{ASCII}/gu;

/**
 * Replaces each character in the JSON that the database's encoding lacks with text such as `\u0416`. It asks the
 * server, since only the server knows which characters those are.
 */
export async function inEncodingOf(session: Session, json: string): Promise<string> {
  const characters = [...new Set(json.match(BEYOND_ASCII))];
  const codes = characters.map((character) => Buffer.from(character).toString('hex'));
  const verdicts = await session.run(
    { text: "SELECT set_config('rehome.characters', $1, true) IS NULL", values: [codes.join()] },
    {
      text: `DO $$ DECLARE code text; verdicts text := ''; BEGIN
        FOREACH code IN ARRAY string_to_array(current_setting('rehome.characters'), ',') LOOP
          BEGIN
            PERFORM convert_from(decode(code, 'hex'), 'UTF8');
            verdicts := verdicts || '+';
          EXCEPTION WHEN untranslatable_character THEN verdicts := verdicts || '-';
          END;
        END LOOP;
        PERFORM set_config('rehome.characters', verdicts, true);
      END $$`,
    },
    { text: "SELECT current_setting('rehome.characters')" },
  );
  const known = new Set(characters.filter((_, index) => verdicts[index] === '+'));
  return json.replace(BEYOND_ASCII, (character) => (known.has(character) ? character : escaped(character)));
}

function escaped(character: string): string {
  const units = character.split('').map((unit) => unit.charCodeAt(0).toString(16).padStart(4, '0'));
  return units.map((unit) => `\\\\u${unit}`).join('');
}
