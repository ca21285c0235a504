module highwater

go 1.24
