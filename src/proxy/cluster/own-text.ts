import { text, type FieldType } from '../../common/codec.ts';
import { flat } from '../../common/flat.ts';

/**
 * A text field that is copied when decoded. Records keep such strings, and a slice would keep the whole message in
 * memory.
 */
export const ownText: FieldType<string> = { ...text, read: (reader, kind) => flat(text.read(reader, kind)) };
