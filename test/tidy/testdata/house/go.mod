module github.com/payhub/payhub

go 1.27.0
