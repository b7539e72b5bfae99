package latin

import "testing"

func TestGreekAndCyrillicAreSpelledAsInPassports(t *testing.T) {
	for written, want := range map[string]string{
		"Γιώργος Παπαδόπουλος": "Giorgos Papadopoulos",
		"ΘΕΟΔΩΡΟΣ Θάνου":       "THEODOROS Thanou",
		"Ευάγγελος Ευθυμίου":   "Evangelos Efthymiou",
		"Ταΰγετος Χαΐδης":      "Taygetos Chaidis",
		"Μπάμπης ΜΠΟΜΠ Άυλος":  "Bampis BOB Aylos",
		"Йордан Щерев":         "Yordan Shterev",
		"И\u0306ОВКА ЖЕЛЕВА":   "YOVKA ZHELEVA",
		"Игорь Кольо Пётр":     "Igor Kolyo Petr",
		"Ђорђе Љубић":          "Djordje Ljubic",
		"Zoë 李":                "Zoë 李",
	} {
		if got := Transliterate(written); got != want {
			t.Errorf("%s is spelled %s, want %s", written, got, want)
		}
	}
}
