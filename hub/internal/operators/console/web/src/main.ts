import './style.css';
import { mount } from 'svelte';
import Root from './Root.svelte';
import { loadLanguage } from './texts/index.svelte';

void loadLanguage().then(() => mount(Root, { target: document.getElementById('app')! }));
