/** One second of 425 Hz, then four of silence (ITU-T E.180). */
export const TONE_PERIOD_MS = 5_000;
const FREQUENCY = 425;
/** The lowest rate that suits the frequency, so that the tone fits into one datagram. */
const RATE = 1_200;
const SILENCE = 128;
const AMPLITUDE = 32;

/** The sounding part of the tone as a WAV file with 8 bits a sample, in latin1. */
export const RINGING_TONE: string = wavOf(
  Buffer.from(
    Array.from({ length: RATE }, (_, index) =>
      Math.round(SILENCE + AMPLITUDE * Math.sin((2 * Math.PI * FREQUENCY * index) / RATE)),
    ),
  ).toString('latin1'),
);

/** A fifth of a second of silence. It is short because the relay does not mix it with audio that begins meanwhile. */
export const SHORT_SILENCE: string = wavOf(String.fromCharCode(SILENCE).repeat(RATE / 5));

function wavOf(samples: string): string {
  const [pcm, channels, bytesPerSample] = [1, 1, 1];
  const format = [
    uint(pcm, 2),
    uint(channels, 2),
    uint(RATE, 4),
    uint(RATE, 4),
    uint(bytesPerSample, 2),
    uint(8, 2),
  ];
  return chunk('RIFF', `WAVE${chunk('fmt ', format.join(''))}${chunk('data', samples)}`);
}

function chunk(name: string, content: string): string {
  return name + uint(content.length, 4) + content;
}

function uint(value: number, length: number): string {
  const bytes = Buffer.alloc(length);
  bytes.writeUIntLE(value, 0, length);
  return bytes.toString('latin1');
}
