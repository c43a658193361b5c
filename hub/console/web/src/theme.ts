import { Store } from "./store";

const system = matchMedia("(prefers-color-scheme: dark)");
const chosen = () => localStorage.getItem("theme") ?? (system.matches ? "dark" : "light");

export const theme = new Store(chosen());

function apply() {
  document.documentElement.style.colorScheme = chosen();
  theme.set(chosen());
}

export function toggleTheme() {
  localStorage.setItem("theme", chosen() === "dark" ? "light" : "dark");
  apply();
}

system.addEventListener("change", apply);
apply();
