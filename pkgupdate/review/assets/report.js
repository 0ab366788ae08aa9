"use strict";
// Search, filter and keys for the list of resources. The page works without them.
const list = document.getElementById("list");
const words = document.getElementById("words");
const states = list.querySelector(".states");
let wanted = "";

// Show what matches, with a filter for each state. Only the header counts.
window.refresh = () => {
  const text = words.value.toLowerCase();
  const present = new Set([""]);
  for (const entry of list.querySelectorAll("li:not(#start)")) {
    const { state } = entry.dataset;
    present.add(state);
    entry.hidden = (wanted && state !== wanted) || !entry.textContent.toLowerCase().includes(text);
    const section = document.getElementById(entry.id.replace("e", "s"));
    if (section) section.hidden = entry.hidden;
  }
  states.replaceChildren(...[...present].map((state) => {
    const button = document.createElement("button");
    button.textContent = state || "all";
    button.setAttribute("aria-pressed", String(state === wanted));
    button.addEventListener("click", () => {
      wanted = state;
      window.refresh();
    });
    return button;
  }));
};
words.addEventListener("input", window.refresh);
document.getElementById("search").hidden = false;
document.getElementById("search").addEventListener("submit", (event) => event.preventDefault());
window.refresh();

// The list and the target of a link start below the top bar, whose height depends on its text.
const bar = document.getElementById("bar");
const measureBar = () => document.documentElement.style.setProperty("--bar", `${bar.offsetHeight}px`);
measureBar(); // before the browser scrolls to the address's fragment
new ResizeObserver(measureBar).observe(bar);

document.addEventListener("keydown", (event) => {
  if (event.target.matches("input[type=search], textarea") || event.ctrlKey || event.metaKey || event.altKey) return;
  if (event.key === "/") {
    event.preventDefault();
    words.focus();
  } else if (event.key === "j" || event.key === "k") {
    const shown = [...list.querySelectorAll("li:not([hidden]) a")];
    const now = shown.findIndex((link) => link.hasAttribute("aria-current") || link.hash && link.hash === location.hash);
    const next = shown[event.key === "j" ? now + 1 : Math.max(now - 1, 0)];
    next?.focus();
    next?.click();
  }
});
