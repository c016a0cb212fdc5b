// The copy button of a block with prompts copies its commands, without prompts and output.
for (const code of document.querySelectorAll("pre > code")) {
  const commands = [...code.textContent.matchAll(/^\$ ((?:.*\\\n)*.*)/gm)].map((line) => line[1]);
  if (commands.length) code.setAttribute("data-copy", commands.join("\n"));
}

// The search follows the system's colours, as the pages do.
if (matchMedia("(prefers-color-scheme: dark)").matches) document.body.setAttribute("data-pf-theme", "dark");
