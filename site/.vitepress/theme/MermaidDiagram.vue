<script setup>
import { useData } from 'vitepress';
import { onMounted, ref, useId, watch } from 'vue';

const { source } = defineProps({ source: String });
const { isDark } = useData();
const id = useId();
const svg = ref('');

async function draw() {
  const { default: mermaid } = await import('mermaid');
  const theme = isDark.value ? 'dark' : 'neutral';
  mermaid.initialize({ startOnLoad: false, theme });
  svg.value = (await mermaid.render(`diagram-${id}-${theme}`, source)).svg;
}

onMounted(draw);
watch(isDark, draw);
</script>

<template>
  <div class="diagram" v-html="svg" />
</template>

<style>
.vp-doc .diagram {
  margin: 16px 0;
}

/* Mermaid measures its labels outside the page's styles. */
.vp-doc .diagram p {
  line-height: inherit;
}
</style>
